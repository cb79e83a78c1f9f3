// Whether a machine has the disk and the ports for a restore.
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { readListeners } from '../../pipeline/deploy/listening.ts';
import { formatRoughly } from '../../support/size.ts';
import { type Disk, ENGINE_DISK } from '../machine/look.ts';
import { runScript } from '../machine/run-script.ts';
import type { RestoreRequest } from './request.ts';
import { describePlace } from './places.ts';
import { adviseRemoval } from './removal.ts';
import { note, ok, type Row, stop } from './row.ts';
import type { SeenMachine, SeenPlace } from './survey.ts';

/** A database, or what was compressed, takes about so many times the size of its backup. */
const UNPACKED = 3;

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

const bytesOf = (places: readonly SeenPlace[]): number =>
  sum(places.map(({ contents }) => contents?.bytes ?? 0));

/** One row for each disk. Only the size of plain files is certain, so only they can stop the restore. */
export function judgeDisks(
  { found }: RestoreRequest,
  seen: SeenMachine,
  disks: ReadonlyMap<string, Disk>,
): Row[] {
  const open = seen.places.filter(
    ({ source, has, contents }) =>
      disks.has(source) && !['restored', 'shared'].includes(has) && !contents?.isShare,
  );
  const copied = open.filter(({ contents }) => contents?.hasData && contents.isMountPoint);
  const ofEngine = disks.get(ENGINE_DISK);
  if (bytesOf(copied) > (ofEngine?.free ?? Infinity))
    return [
      stop(
        copied.map(describePlace).join(', '),
        `a mount point is set aside as a copy, which needs ${formatRoughly(bytesOf(copied))}, and the disk of Docker has ${formatRoughly(ofEngine?.free ?? 0)} free`,
        `Make more space available on that disk. ${adviseRemoval(seen, copied)}`,
      ),
    ];
  return [...Map.groupBy(open, ({ source }) => disks.get(source)?.device).values()].map((same, _, all) => {
    const [first] = same as [SeenPlace];
    const stored = found.stored
      .filter(({ target }) => same.some(({ entries }) => entries.includes(target.name)))
      .map(({ target, item, part }) => ({ target, item: part?.item ?? item }));
    const plain = stored.filter(({ target, item }) => target.kind === 'files' && item.kind === 'directory');
    const least = sum(plain.map(({ item }) => item.bytes));
    const likely =
      least + UNPACKED * sum(stored.filter((one) => !plain.includes(one)).map(({ item }) => item.bytes));
    const disk = disks.get(first.source);
    // Data that is renamed keeps its space. Data that is copied moves to the disk of the engine.
    const free =
      (disk?.free ?? 0) +
      bytesOf(same.filter((one) => copied.includes(one))) -
      (disk?.device === ofEngine?.device ? bytesOf(copied) : 0);
    const occupied = same.filter(
      (one) => one.contents?.hasData && one.has !== 'clone' && !copied.includes(one),
    );
    const removal =
      occupied.length > 0 ? ` Data that is set aside keeps its space. ${adviseRemoval(seen, occupied)}` : '';
    const subject = all.length === 1 ? 'disk' : `disk of ${describePlace(first)}`;
    const detail = `about ${formatRoughly(likely)} needed (excluding images), ${formatRoughly(free)} free`;
    if (free < least) return stop(subject, detail, `Make more space available on that disk.${removal}`);
    return free < likely
      ? note(subject, detail, 'Make more space available on that disk, or the restore may stop halfway.')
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
          'Stop the listening process, or the service that publishes this port may not start. `ss -ltnp` on that machine shows the process.',
        ),
      ];
}
