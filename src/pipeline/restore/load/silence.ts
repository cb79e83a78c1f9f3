// Ends a tool that hangs: one that loads a large backup may be silent for long, but then it reads or computes.
import type { PassThrough, Readable } from 'node:stream';
import { finding } from '../../../support/errors.ts';
import { formatSeconds, monotonic, type Seconds } from '../../../support/clock.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { pollEvery } from '../../../support/poll.ts';

interface Watched {
  /** What runs, for messages. */
  readonly program: string;
  readonly input: PassThrough;
  readonly silence: Seconds;
  /** Gets the end of the output. */
  readonly printed: string[];
  readonly node: Node;
  /** Of its container. */
  readonly id: string;
}

const BETWEEN_LOOKS_MS = 5000;
/** Characters: enough for a reason. */
const KEPT = 4000;
/** Characters: enough for the names of 100,000 collections. */
const RETURNED = 2 ** 24;
/** Share of a core: servers that have nothing to do take some. */
const BUSY = 0.1;

/** Returns the output, or its beginning if it is very long. @throws DrillError `tool-hangs`, a finding */
export async function endWhenSilent(
  stdout: Readable,
  { program, input, silence, printed, node, id }: Watched,
): Promise<string> {
  let output = '';
  let last = monotonic();
  const move = (): void => void (last = monotonic());
  input.on('data', move);
  let before: { readonly at: number; readonly cpu: number } | undefined;
  const look = async (): Promise<void> => {
    const now = { at: monotonic(), cpu: await node.engine.containers.cpuSeconds(id) };
    if (before && now.cpu - before.cpu > BUSY * (now.at - before.at)) move();
    before = now;
    if (monotonic() - last < silence) return;
    stdout.destroy(
      finding(
        `the restore command \`${program}\` seems to hang: for ${formatSeconds(silence)} it read no input, printed nothing and used almost no CPU`,
        {
          code: 'tool-hangs',
          hint: 'To see what the command is waiting for, run it by hand on a test copy of the service. If it asks a question, add an option such as --force or --yes. In the drill file, the command is the field `with` of the restore target.',
        },
      ),
    );
  };
  // A look that fails says nothing.
  using _watch = pollEvery(BETWEEN_LOOKS_MS, look);
  try {
    for await (const chunk of stdout) {
      move();
      if (output.length < RETURNED) output += String(chunk);
      printed.splice(0, printed.length, `${printed.join('')}${String(chunk)}`.slice(-KEPT));
    }
    return output;
  } finally {
    input.off('data', move);
  }
}
