// Millions of lines of a stream: a promise for each of them would take longer than the work.
import type { Readable } from 'node:stream';

/** Calls `take` with each line that is ended by `end`, without that. */
export async function forEachLine(
  stream: Readable,
  end: string,
  take: (line: string) => void,
): Promise<void> {
  let rest = '';
  stream.setEncoding('utf8');
  for await (const chunk of stream as AsyncIterable<string>) {
    const lines = (rest + chunk).split(end);
    rest = lines.pop() ?? '';
    for (const line of lines) take(line);
  }
}
