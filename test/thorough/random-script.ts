// Scripts of pipes, functions, traps, subshells and options, drawn from a seed.

/** A command that fails without anybody asking for it names the file `unasked-<its line>`. */
export function randomScript(seed: number): string {
  let state = seed * 2_654_435_761;
  const below = (most: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return (state >>> 8) % most;
  };
  const oneOf = <T>(all: readonly T[]): T => all[below(all.length)] as T;
  const lines: string[] = [];
  const functions: string[] = [];

  const simple = (): string => {
    const line = lines.length + 1;
    const note = `echo "${line} $?" >>log`;
    return oneOf([
      ...[note, note, note, `echo ${line} | cat >>log`, `x=$(echo ${line} | cat)`],
      oneOf([
        `cat unasked-${line}`,
        `cat unasked-${line} | cat`,
        `true | cat unasked-${line} | cat`,
        `x=$(cat unasked-${line})`,
      ]),
      oneOf([
        'cat asked || true',
        'if cat asked | cat; then true; fi',
        'while cat asked; do true; done',
        '! cat asked',
      ]),
      oneOf(['set -e', 'set +e', 'set -E', 'set +E', 'set -o pipefail', 'set -u', "IFS=$'\\n\\t'", 'set -T']),
      oneOf([
        `trap 'echo err ${line} $? >>log' ERR`,
        "trap 'exit 7' ERR",
        'trap - ERR',
        `trap 'echo exit ${line} $? >>log' EXIT`,
      ]),
      functions.length > 0 ? oneOf(functions) : note,
    ]);
  };
  const block = (depth: number): void => {
    for (let left = 2 + below(4); left > 0; left--) {
      const around =
        depth < 2 &&
        below(5) === 0 &&
        oneOf([
          ['(', ')'],
          ['{', '}'],
          ['for n in 1 2; do', 'done'],
          ['if true; then', 'fi'],
        ]);
      if (!around) lines.push(simple());
      else {
        lines.push(around[0] ?? '');
        block(depth + 1);
        lines.push(around[1] ?? '');
      }
    }
  };
  for (const name of ['first', 'second']) {
    lines.push(`${name}() {`);
    block(1);
    lines.push('}');
    functions.push(name);
  }
  block(0);
  block(0);
  return `${lines.join('\n')}\n`;
}
