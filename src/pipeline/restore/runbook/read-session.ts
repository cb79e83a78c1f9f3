// What somebody has typed in a block that was copied from a terminal: commands follow a prompt, and everything else is output.
import { isProgram } from '../../../support/redaction/programs.ts';

/** `$ `, `root@host:~# `, `[me@host shop]$ `, `(venv) $ `. */
const PROMPT =
  /^\s*(?:\([\w.-]+\) )?(?:\$|(?:\[[\w.-]+@[^\]]*\]|[\w.-]+@[\w.-]+(?:[: ][^\s$#%]*)?) ?[$#%]) (.*)$/;
/** Root's, or a comment. */
const BARE_HASH = /^\s*# (.*)$/;

export const BECOMES_ROOT = /^\s*(?:sudo +(?:-[is]|bash)|(?:sudo +)?su(?: +-l?)?(?: +root)?)\s*(?:#.*)?$/;

export const hasPrompt = (line: string): boolean => PROMPT.test(line);

export function isCommand(line: string): boolean {
  const [word = ''] = line.trim().split(/\s/, 1);
  return isProgram(word) || /^(?:cd|export|source|sudo|\.{0,2}\/\S+\.sh|\.\/\S+|[A-Z_]+=\$\(.*)$/.test(word);
}

/** Returns a line for each of the block: what was typed there, or nothing. */
export function typedIn(lines: readonly string[]): string[] {
  let isOfRoot = !lines.some(hasPrompt);
  // Some pages call each block a session.
  if (
    isOfRoot &&
    isCommand(lines.find((line) => /^\s*[^\s#]/.test(line)) ?? '') &&
    !lines.some(isRootCommand)
  )
    return [...lines];
  let [goesOn, depth] = [false, 0];
  let endOfText: string | undefined;
  return lines.map((line) => {
    const further = line.replace(/^\s*>(?: |$)/, '');
    if (endOfText !== undefined) {
      if (further.trim() === endOfText) endOfText = undefined;
      return further;
    }
    const prompted =
      PROMPT.exec(line)?.[1] ?? (isOfRoot && isRootCommand(line) ? BARE_HASH.exec(line)?.[1] : undefined);
    const typed = prompted ?? (goesOn || depth > 0 ? further : '');
    isOfRoot ||= BECOMES_ROOT.test(typed);
    const bare = typed.replaceAll(/'[^']*'|"(?:[^"\\]|\\.)*"/g, "''");
    depth = Math.max(0, depth + (bare.match(OPENS)?.length ?? 0) - (bare.match(CLOSES)?.length ?? 0));
    goesOn = /(?:\\|\||&&)\s*$/.test(bare);
    endOfText = /(?<!<)<<-?\s*["']?([A-Za-z_]\w*)/.exec(typed)?.[1];
    return typed;
  });
}

const OPENS = /(?:^|[;&|]|\b(?:do|then|else)\s)\s*(?:for|while|until|if|case)(?=\s)|\{\s*$/g;
const CLOSES = /(?:^|;)\s*(?:done|fi|esac|\})(?![\w-])/g;

function isRootCommand(line: string): boolean {
  const typed = BARE_HASH.exec(line)?.[1] ?? '';
  return isCommand(typed) || /^(?:\w+=|for \w+ in )/.test(typed);
}
