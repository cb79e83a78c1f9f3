import { describe, expect, test } from 'vitest';
import { foldLines } from '../../../../../../src/pipeline/report/view/drill/fold-lines.ts';

const write = (texts: readonly string[]) =>
  texts.map((text, index) => ({ line: index + 1, text, seconds: /^(#|$)/.test(text) ? null : 0.01 }));
const section = (name: string, length = 20) => ['', `# ${name}`, ...Array<string>(length - 2).fill('true')];
const nothing = () => false;

/** Returns e.g. `1-5` for lines that are shown, and what stands for those that are folded. */
const outline = (parts: ReturnType<typeof foldLines>) =>
  parts.map(({ fold, lines }) =>
    fold
      ? `${fold.from} ${fold.about}, ${fold.count}, ${fold.time}`
      : `${lines[0]?.line}-${lines.at(-1)?.line}`,
  );

const script = write([
  '#!/bin/sh',
  '# the shop',
  ...['web', 'mail', 'wiki', 'search', 'end'].flatMap((name) => section(name)),
]);

test('shows a short runbook as a whole', () => {
  expect(foldLines(script.slice(0, 80), nothing).every(({ fold }) => !fold)).toBe(true);
});

describe('in a long runbook', () => {
  test('folds each section that has nothing to tell, under its comment', () => {
    expect(outline(foldLines(script, nothing))).toEqual([
      '1-2',
      '3 web, 21 lines, 180 ms',
      '24 mail, 20 lines, 180 ms',
      '44 wiki, 20 lines, 180 ms',
      '64 search, 20 lines, 180 ms',
      '84 end, 19 lines, 180 ms',
    ]);
  });

  test('shows three lines around one that has something to tell, but none of the next section', () => {
    const parts = outline(foldLines(script, ({ line }) => line === 42));
    expect(parts.slice(2, 5)).toEqual(['24 mail, 15 lines, 140 ms', '39-43', '44 wiki, 20 lines, 180 ms']);
  });

  test('says that a section did not run', () => {
    const stopped = script.map((line) => (line.line < 84 ? line : { ...line, seconds: null }));
    expect(outline(foldLines(stopped, nothing)).at(-1)).toBe('84 end, 19 lines, did not run');
  });

  test('takes only underlined headings for sections if there are some', () => {
    const banner = [
      '',
      '# --------',
      '# mail',
      '# --------',
      ...section('a remark', 30),
      ...section('another', 30),
    ];
    const lines = write(['#!/bin/sh', ...section('start'), ...banner]);
    expect(outline(foldLines(lines, nothing))).toEqual([
      '1-1',
      '2 start, 21 lines, 180 ms',
      '23 mail, 63 lines, 560 ms',
    ]);
  });

  test('names a section without a comment after its first command', () => {
    const lines = write(Array<string>(100).fill('docker ps'));
    expect(outline(foldLines(lines, nothing))).toEqual(['1 docker ps, 100 lines, 1.0 s']);
  });

  test('keeps every line, in order', () => {
    const kept = foldLines(script, ({ line }) => line % 17 === 0).flatMap(({ lines }) => lines);
    expect(kept).toEqual(script);
  });
});
