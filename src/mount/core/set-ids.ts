// The set-gid bit. A program that has it runs as its group; a directory that has it passes its group on to new nodes.

export const setGidBit = 0o2000;
