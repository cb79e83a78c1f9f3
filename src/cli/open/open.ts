// Opens the application of a kept drill for a browser on this machine, until Ctrl-C.
import type { Duplex } from 'node:stream';
import { listen, LOCAL, SERVES_EVERYONE } from '../../lab/forward/listen.ts';
import { type LabPort, Relays } from '../../lab/forward/relays.ts';
import { speaksOtherProtocol, webSchemeOf } from '../../pipeline/verify/expect/proposal.ts';
import { labFailure, reasonOf } from '../../support/errors.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { findKept, type KeptRequest } from './find-kept.ts';
import { findContainer, findPorts } from './ports.ts';
import { pollEvery } from '../../support/poll.ts';

/** How often the engine is asked whether the lab is still there. */
const LOOK_MS = 2000;

/** @param asked further ports, each `service:port` @throws DrillError `usage` as `findKept` and `findPorts`; `lab-gone` */
export async function openKept(request: KeptRequest, asked: readonly string[]): Promise<void> {
  await using drill = await findKept(request);
  const ports = await findPorts(drill.nodes, asked);

  const end = Promise.withResolvers<'stopped' | 'gone'>();
  using _signals = onInterrupt({
    stopGracefully: () => end.resolve('stopped'),
    stopImmediately: () => process.exit(EXIT.interrupted),
  });
  using _watch = pollEvery(LOOK_MS, async () => (await drill.isThere()) || end.resolve('gone'));
  await using relays = new Relays(drill.toolsImage, (service) => findContainer(drill.nodes, service));
  // The first page does not wait for them. One that does not start says why when somebody connects.
  await Promise.allSettled(ports.map((port) => relays.reach(port)));

  await using listeners = new AsyncDisposableStack();
  const lines = new Map<LabPort, string>();
  const notes = new Set<string>();
  const onRefused = refusalPrinter();
  // Published ports have the first claim to their numbers.
  for (const port of ports.toSorted((a, b) => Number(!a.published) - Number(!b.published))) {
    const usual = port.published?.port ?? port.target;
    const { port: local, servesEveryone } = listeners.use(
      await listen(usual, dialer(relays, port), onRefused),
    );
    if (servesEveryone) notes.add(SERVES_EVERYONE);
    lines.set(port, `${urlOf(port, local)}${local === usual ? '' : `  (port ${usual} is not free here)`}`);
  }
  const width = Math.max(...ports.map((port) => nameOf(port).length));
  console.log(
    [
      `The services of the drill ${drill.name} (lab ${drill.lab}) are available at:`,
      ...ports.map((port) => `  ${nameOf(port).padEnd(width)}  ${lines.get(port)}`),
      ...notes,
      'The application may redirect your browser to production. Check the address bar before you change anything.',
      'Press Ctrl-C to close the ports. The lab keeps running.',
    ].join('\n'),
  );
  if ((await end.promise) === 'gone')
    throw labFailure(`the lab "${drill.lab}" was removed, or its Docker engine no longer answers`, {
      code: 'lab-gone',
      hint: 'To get a new lab, run the drill again with --keep. If the engine was only briefly unreachable, repeat this command instead.',
    });
}

const nameOf = ({ service, target }: LabPort): string => `${service}:${target}`;

const urlOf = ({ target }: LabPort, local: number): string =>
  speaksOtherProtocol(target) ? `tcp://${LOCAL}:${local}` : `${webSchemeOf(target)}://${LOCAL}:${local}/`;

/** Names each user once. A socket that was closed at once, as by a port scan, has no owner. */
function refusalPrinter(): (uid: number | undefined) => void {
  const printed = new Set<number | undefined>();
  return (uid) => {
    if (printed.has(uid)) return;
    printed.add(uid);
    console.error(
      `refused a connection of ${uid === undefined ? 'an unknown user' : `the user with id ${uid}`}: only root and the user who started this command are served`,
    );
  };
}

/** A browser only says that the connection was closed, and tries many times: the reason is printed once. */
function dialer(relays: Relays, port: LabPort): () => Promise<Duplex> {
  let printed: string | undefined;
  return () =>
    relays.dial(port).catch((error: unknown) => {
      const reason = `${nameOf(port)}: ${reasonOf(error)}`;
      if (reason !== printed) console.error(reason);
      printed = reason;
      throw error;
    });
}
