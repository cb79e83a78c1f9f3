// `swarm-drill watch`, as its author sees it: saves a file, and reads the verdict.
import { spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitUntil } from '../../src/support/poll.ts';
import { minutes } from '../../src/support/clock.ts';
import { MAIN, ROOT } from './program.ts';

export interface Watched extends AsyncDisposable {
  readonly reports: string;
  /** Waits for a line that was printed since the last call. @returns what was printed until its end */
  until(line: RegExp): Promise<string>;
  /** Replaces a text in the file, and waits as `until` does. */
  save(file: string, from: string, to: string, line?: RegExp): Promise<string>;
  press(key: string): void;
  /** Resolves with the exit code, and everything that was printed. */
  readonly ended: Promise<{ readonly exitCode: number | null; readonly output: string }>;
}

export const VERDICT = /(?:after you saved|; this took [\d.]+ s)\n/;

/** @param command Node.js and the program */
export async function watchDrill(
  drill: string,
  cwd = ROOT,
  [node, main]: readonly [string, string] = [process.execPath, MAIN],
): Promise<Watched> {
  const reports = await mkdtemp(join(tmpdir(), 'swarm-drill-watched-'));
  const program = spawn(node, [main, 'watch', drill, '--reports', reports], { cwd });
  let output = '';
  let read = 0;
  for (const stream of [program.stdout, program.stderr])
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const ended = new Promise<{ exitCode: number | null; output: string }>((done) =>
    program.on('close', (exitCode) => done({ exitCode, output })),
  );
  const until = (line: RegExp): Promise<string> =>
    waitUntil(
      String(line),
      async () => {
        const unread = output.slice(read);
        const found = line.exec(unread);
        if (!found && program.exitCode !== null) return { giveUp: `it ended, and printed:\n${output}` };
        if (!found) return { notYet: unread.slice(-2000) };
        read += found.index + found[0].length;
        return { done: unread.slice(0, found.index + found[0].length) };
      },
      { limit: minutes(10) },
    );
  return {
    reports,
    until,
    async save(file, from, to, line = VERDICT) {
      const text = await readFile(file, 'utf8');
      if (!text.includes(from)) throw new Error(`${file} has no ${from}`);
      await writeFile(file, text.replace(from, to));
      return until(line);
    },
    press: (key) => void program.stdin.write(key),
    ended,
    async [Symbol.asyncDispose]() {
      program.stdin.write('q');
      await ended;
      await rm(reports, { recursive: true });
    },
  };
}
