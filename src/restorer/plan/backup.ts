// What the plan says of the backup: which one it is, and how old.
import { findPassedLimit } from '../../pipeline/verify/checks/backup-age.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { formatRoughly } from '../../support/size.ts';
import { formatAge } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import { describeBackup, type RestoreRequest } from './request.ts';
import { note, ok, type Row } from './row.ts';

export const ageOf = (time: Date | string): number => (Date.now() - Number(new Date(time))) / 1000;

async function describeTarget({ found, drill: { rpo } }: RestoreRequest, one: StoredTarget): Promise<Row> {
  const { changedAt, bytes, doubts } = one.item;
  const age = ageOf(changedAt);
  const limit = found.at === undefined ? await findPassedLimit(one.item, age, rpo) : undefined;
  const overdue =
    rpo === undefined
      ? 'the next backup is overdue, so a newer one may be missing here'
      : 'that is older than `rpo` allows';
  const said = [
    `${describeBackup(one)}, ${formatAge(age)} old, ${formatRoughly(bytes)}`,
    ...doubts,
    ...(limit === undefined ? [] : [overdue]),
  ];
  return (said.length > 1 ? note : ok)(one.target.name, said.join('; '));
}

export async function describeFound(request: RestoreRequest): Promise<Row[]> {
  const { stored, swarm, externals } = request.found;
  return [
    ...[...new Set(stored.map(({ store }) => store.name))].map((name) =>
      ok('backup source', `${name} can be read`),
    ),
    ...(await Promise.all(stored.map((one) => describeTarget(request, one)))),
    ...(swarm
      ? [
          ok(
            'swarm',
            `${swarm.item.path}, ${formatAge(ageOf(swarm.manifest.createdAt))} old; its key opens it`,
          ),
        ]
      : []),
    ...(externals.length > 0
      ? [ok('external secrets and configs', `${count(externals.length, 'value')} can be read`)]
      : []),
  ];
}
