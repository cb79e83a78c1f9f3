// Whether a machine has the disk and the ports for a restore.
import type { ServiceFacts } from '../../own-backup/compose/facts.ts';
import { readListeners } from '../../own-backup/deploy/listening.ts';
import { formatRoughly } from '../../support/size.ts';
import { groupBy } from '../../support/backports/backports.ts';
import type { Disk } from '../machine/look.ts';
import { runScript } from '../machine/run-script.ts';
import type { Job } from './job.ts';
import { describePlace } from './places.ts';
import { note, ok, type Row, stop } from './row.ts';
import type { SeenMachine, SeenPlace } from './survey.ts';

/** A database, or what was compressed, takes about so many times the size of its backup. */
const UNPACKED = 3;

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

/** One row for each disk. Only the size of plain files is certain, so only they can stop the restore. */
export function judgeDisks({ found }: Job, { places }: SeenMachine, disks: ReadonlyMap<string, Disk>): Row[] {
  const open = places.filter(
    ({ source, has, contents }) => disks.has(source) && has !== 'restored' && !contents?.isShare,
  );
  return [...groupBy(open, ({ source }) => disks.get(source)?.device).values()].map((same, _, all) => {
    const [first] = same as [SeenPlace];
    const bytesOf = (isMeant: (place: SeenPlace) => boolean): number =>
      sum(same.filter(isMeant).map(({ contents }) => contents?.bytes ?? 0));
    const stored = found.stored.filter(({ target }) =>
      same.some(({ entries }) => entries.includes(target.name)),
    );
    const plain = stored.filter(({ target, item }) => target.kind === 'files' && item.kind === 'directory');
    const least = sum(plain.map(({ item }) => item.bytes));
    const likely =
      least + UNPACKED * sum(stored.filter((one) => !plain.includes(one)).map(({ item }) => item.bytes));
    // A volume that is set aside is there twice, until it is emptied.
    const copies = bytesOf(({ has, source }) => has === 'data of the user' && !source.startsWith('/'));
    const free = (disks.get(first.source)?.free ?? 0) + bytesOf(({ has }) => has === 'unfinished');
    const subject = all.length === 1 ? 'disk' : `disk of ${describePlace(first)}`;
    const detail = `about ${formatRoughly(Math.max(likely, copies))} needed beside the images, ${formatRoughly(free)} free`;
    if (free < Math.max(least, copies)) return stop(subject, detail, 'Make room there.');
    return free < likely
      ? note(subject, detail, 'Make room there, or the restore may stop halfway.')
      : ok(subject, detail);
  });
}

/** A port that is taken does not stop the restore: the service may want it on another address, and the data is needed anyway. */
export async function judgePorts(
  { machine, containers, strangers }: SeenMachine,
  services: readonly ServiceFacts[],
): Promise<Row[]> {
  const wanted = new Set(
    services.flatMap(({ ports }) =>
      ports.flatMap(({ published, protocol }) => (protocol === 'tcp' && published) || []),
    ),
  );
  if (wanted.size === 0) return [];
  const table = await runScript(machine, {
    purpose: 'list the open ports',
    text: 'cat /proc/net/tcp*',
    network: 'host',
  });
  const publishedBy = (all: SeenMachine['containers']): number[] =>
    all.flatMap(({ Ports }) => (Ports ?? []).map(({ PublicPort }) => PublicPort));
  const open = [...readListeners(table).map(({ port }) => port), ...publishedBy(strangers)];
  const taken = [...wanted].filter((port) => open.includes(port) && !publishedBy(containers).includes(port));
  return taken.length === 0
    ? [ok('ports', `nothing else listens on ${[...wanted].join(', ')}`)]
    : [
        note(
          'ports',
          `something listens on ${taken.join(', ')} already`,
          'Stop that, or the service with this port may not start. `ss -ltnp` there names it.',
        ),
      ];
}
