// Generates docs/commands.md for `npm run docs`, from the help text of each command and topic.

import { loadTypeScript } from './load-typescript.mjs';

/** Code blocks in a page can scroll, so this is a little wider than a terminal. */
const width = 100;

/** The whole page. */
export async function commandsPage() {
  const { allCommands, helpText, topicNames, topicText } = await loadTypeScript(`
    export { allCommands } from './src/shell/all-commands.ts';
    export { helpText } from './src/shell/framework/command-help.ts';
    export { topicNames, topicText } from './src/shell/commands/session/help.ts';`);
  const { classes } = allCommands();
  const categories = [...new Set(classes.map(({ help }) => help.category))];
  const titleOf = ({ names }) => `\`${names[0]}\``;
  const inCategory = (category) => classes.filter(({ help }) => help.category === category);
  const listed = categories
    .map((category) => `| ${category} | ${inCategory(category).map(titleOf).join(' ')} |\n`)
    .join('');
  const command = (each) => `\n### ${titleOf(each)}\n\n\`\`\`\n${helpText(each, width)}\`\`\`\n`;
  const topic = (name) => `\n### ${name}\n\n\`\`\`\n${topicText(name, width)}\`\`\`\n`;
  return `# Commands

This page is generated from the program's help texts by \`npm run docs\`; do not edit it. For an introduction with
examples, see [the shell](shell.md). Every shell command also works as an argument of the executable: \`offshore ls /\`.

| Category | Commands |
|---|---|
${listed}
## Topics
${topicNames
  .filter((name) => topicText(name, width) !== undefined)
  .map(topic)
  .join('')}
${categories.map((category) => `## ${category}\n${inCategory(category).map(command).join('')}`).join('\n')}`;
}
