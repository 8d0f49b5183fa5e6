// completion: the script that teaches bash, zsh or fish to complete commands, options and paths of the cluster.
// The scripts only pass the line on and take the answer (complete-for-caller.ts): what they offer changes with the program, not with them.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { parseDuration } from '../../core/format.ts';
import { variableOf } from '../../core/option-defaults.ts';
import { UsageProblem } from '../../failure.ts';

/** bash counts COMP_POINT in characters or bytes, as its locale has it: only bash itself can cut the line there. */
const scripts = {
  bash: `# bash completion for offshore: source <(offshore completion bash)
_offshore() {
  local line
  COMPREPLY=()
  while IFS= read -r line; do COMPREPLY+=("$line"); done < <(DEADLINE"$1" __complete --shell bash -- "\${COMP_LINE:0:COMP_POINT}" "$2" 2>/dev/null)
}
complete -o nospace -F _offshore offshore
`,
  zsh: `#compdef offshore
# zsh completion for offshore: source <(offshore completion zsh), or save this script as _offshore in a directory on fpath
_offshore() {
  local line
  local -a directories others
  for line in "\${(@f)$(DEADLINE"\${(@Q)words[1]}" __complete --shell zsh -- "\${(@Q)words[1,CURRENT-1]}" "\${(Q)PREFIX}" 2>/dev/null)}"; do
    if [[ "$line" == */ ]]; then directories+=("$line"); elif [[ -n "$line" ]]; then others+=("$line"); fi
  done
  (( $#directories )) && compadd -S '' -- "\${directories[@]}"
  (( $#others )) && compadd -- "\${others[@]}"
}
if [[ "\${funcstack[1]}" == _offshore ]]; then _offshore "$@"; else compdef _offshore offshore; fi
`,
  fish: `# fish completion for offshore: offshore completion fish | source
function __offshore_complete
  set -l words (commandline -opc)
  set -l typed (commandline -ct)
  DEADLINE$words[1] __complete --shell fish -- $words (string unescape -- "$typed"; or echo "$typed") 2>/dev/null
end
complete -c offshore -f -a '(__offshore_complete)'
`,
} as const;

export class Completion extends ShellCommand {
  static override readonly names = ['completion'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Session',
    description: 'Print a tab completion script for bash, zsh or fish',
    details: `The script completes commands, options, paths and node names. It waits at most 300 ms for the cluster; on a high-latency connection, use --deadline 1s.`,
    examples: [
      ['bash, in ~/.bashrc', 'source <(offshore completion bash)'],
      ['zsh, in ~/.zshrc after compinit', 'source <(offshore completion zsh)'],
      ['fish', 'offshore completion fish | source'],
    ],
  } as const;

  shellOperand = Option.String({ name: 'bash|zsh|fish', required: true });
  deadline = Option.String('--deadline', { description: 'Maximum time that completion waits for the cluster' });

  async execute(): Promise<void> {
    const name = this.literal(this.shellOperand);
    if (!Object.hasOwn(scripts, name)) throw new UsageProblem('the shell must be bash, zsh or fish');
    if (this.deadline !== undefined && parseDuration(this.deadline) === undefined) throw new UsageProblem('--deadline must be a duration such as 1s');
    // A variable that is set later on still counts when the script was made without one.
    await this.print(scripts[name as keyof typeof scripts].replace('DEADLINE', this.deadline === undefined ? '' : `env ${variableOf('deadline', 'completion')}=${this.deadline} `));
  }
}
