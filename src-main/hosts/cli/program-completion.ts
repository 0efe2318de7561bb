/** Defines `raftdeck completion`. Each script passes the typed words to a hidden command, which reads the definitions. */
import { Argument, type Command } from 'commander';
import type { Actions } from './actions.ts';
import { EXIT_OK } from './output/output.ts';

const HELP = `
To enable it, add this line to the shell's start-up file:
  bash         source <(raftdeck completion bash)
  zsh          source <(raftdeck completion zsh)      after compinit
  fish         raftdeck completion fish | source
  powershell   raftdeck completion powershell | Out-String | Invoke-Expression`;

/** If there is no candidate, every shell completes file names. */
const SCRIPTS = {
  bash: `_raftdeck() {
  local candidate
  COMPREPLY=()
  while IFS= read -r candidate; do
    COMPREPLY+=("$candidate")
  done < <("$1" __complete --bash -- "\${COMP_LINE:0:COMP_POINT}" "$2" 2>/dev/null)
}
complete -o default -F _raftdeck raftdeck
`,
  zsh: `#compdef raftdeck
_raftdeck() {
  local -a candidates
  candidates=(\${(f)"$("\${(Q)words[1]}" __complete -- "\${(@Q)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#candidates )); then compadd -- $candidates; else _files; fi
}
compdef _raftdeck raftdeck
`,
  fish: `function __raftdeck_complete
  set -l words (commandline -opc)
  set -l current (commandline -ct)
  set -l candidates (command $words[1] __complete -- $words[2..-1] "$current" 2>/dev/null)
  if set -q candidates[1]
    printf '%s\\n' $candidates
  else
    __fish_complete_path "$current"
  end
end
complete -c raftdeck -f -a '(__raftdeck_complete)'
`,
  powershell: `Register-ArgumentCompleter -Native -CommandName raftdeck -ScriptBlock {
  param($current, $ast, $cursor)
  $words = @($ast.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor } |
    ForEach-Object { if ($_.Value) { $_.Value } else { $_.Extent.Text } })
  # Windows PowerShell drops an empty argument, so a space stands for it.
  $last = if ($current) { $current } else { ' ' }
  & $words[0] __complete '--' @($words | Select-Object -Skip 1) $last 2>$null | ForEach-Object {
    $text = if ($_ -match '^[\\w./=-]+$') { $_ } else {
      "'" + [Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($_) + "'"
    }
    [Management.Automation.CompletionResult]::new($text, $_, 'ParameterValue', $_)
  }
}
`,
};

export function addCompletion(program: Command, actions: Actions): void {
  program
    .command('completion')
    .description('print the script that completes commands, flags and cluster names in a shell')
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(SCRIPTS)))
    .allowExcessArguments(false)
    .addHelpText('after', HELP)
    .action((shell: keyof typeof SCRIPTS) => actions.output.out(SCRIPTS[shell]));
  program
    .command('__complete', { hidden: true })
    .argument('[words...]')
    .option('--bash', 'the words are the line up to the cursor, and the piece that bash replaces')
    .action(async (words: string[], { bash }: { bash?: true }) => {
      const { candidatesFor, plainWords } = await import('./completion.ts');
      const { bashReplies } = await import('./bash-completion.ts');
      const [line = '', piece = ''] = words;
      const replies = bash
        ? bashReplies(program, line, piece)
        : candidatesFor(program, plainWords(words));
      actions.output.out((await replies).map((one) => `${one}\n`).join(''));
      actions.report(EXIT_OK);
    });
}
