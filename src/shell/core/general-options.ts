// The options that a variable or profile may set for all commands at once, as in OFFSHORE_TRANSFERS. Every other option,
// and so every new one, needs its command's name (OFFSHORE_RM_FORCE). List an option only if a forgotten value cannot
// delete or replace data, consent to a risk or widen access, and if no node reads a variable of the same name.

/** `COMMAND.OPTION` lists an option whose namesake in another command is not harmless. */
const generalOptions: ReadonlySet<string> = new Set(
  `admin after algorithm all almost-all apparent-size append at brief bwlimit bytes characters chars check checksum
  classify color content-id continue count date deadline delay delimiter dereference df.inodes directory dry-run
  durability every exclude expires extended-regexp field-separator fields files-with-matches fixed-strings follow for
  format hex human-readable ignore-case ignore-existing include inode interactive invert-match json lazy level limit
  line-number lines list long lose max-count max-depth mode name no-clobber no-create no-dereference no-filename
  no-target-directory node number numeric-sort numeric-uid-gid options overdue parents path physical pin preserve
  progress qr quiet read reference repeated retries reverse rights s3.versions si silent size-only sort summarize
  symbolic time-style timeout total transfers unique update user verbose verify wait watch webdav words`.split(/\s+/),
);

/** Without `command`: whether every command needs it. */
export function needsCommandName(long: string, command?: string): boolean {
  if (generalOptions.has(long)) return false;
  return command === undefined
    ? ![...generalOptions].some((name) => name.endsWith(`.${long}`))
    : !generalOptions.has(`${command}.${long}`);
}
