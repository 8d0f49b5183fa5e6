// The set-gid bit of a mode: a program that has it runs as its group, and what is made in a directory that has it gets the directory's group.

export const setGidBit = 0o2000;
