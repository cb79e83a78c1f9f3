// Finds databases that got their first tables after the restore. An application that does not find its database may create an empty one.
import { listTablesByDatabase, type TablesByDatabase } from '../../../databases/list-tables.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import { type Finding, type Judged, notCheckedFor, type Past } from './findings.ts';
import { describeExisting, found } from './wording/databases.ts';

interface Server {
  readonly name: string;
  readonly restored: TablesByDatabase;
  readonly now: TablesByDatabase;
}

/** @param loaded by the full name of each server @throws DrillError if a server cannot be queried */
export async function checkDatabases(
  session: Session,
  loaded: ReadonlyMap<string, TablesByDatabase>,
  past: Past,
): Promise<Judged> {
  const servers: Server[] = [];
  for (const service of servicesOf(session).filter(runsSql)) {
    const restored = loaded.get(service.fullName);
    if (!restored) continue;
    const now = await listTablesByDatabase({
      kind: service.database,
      swarm: session.swarm,
      service: service.fullName,
    });
    servers.push({ name: nameOf(service, session.stacks), restored, now });
  }
  return judgeDatabases(servers, past);
}

export function judgeDatabases(servers: readonly Server[], past: Pick<Past, 'settle'>): Judged {
  const findings = servers.flatMap(findCreated).map(past.settle);
  const compared = servers.reduce((sum, { now }) => sum + now.size, 0);
  return {
    findings,
    usual: {},
    sound: servers.flatMap(({ name, restored }) => [...restored.keys()].map((one) => `${name}/${one}`)),
    compared,
    ...(compared === 0
      ? notCheckedFor([found('no-database-has-tables')])
      : { detail: describeExisting(compared - findings.length, compared) }),
  };
}

/** They are doubts: the backup may be complete, and only the drill file wrong. */
const findCreated = ({ name, restored, now }: Server): Finding[] =>
  [...now]
    .filter(([database]) => !restored.has(database))
    .map(([database, tables]) => {
      const [twin] =
        [...restored].find(
          ([, other]) => [...tables].filter((one) => other.has(one)).length * 2 > tables.size,
        ) ?? [];
      const created =
        twin === undefined
          ? found('database-created-after-restore', { subject: name, database })
          : found('dump-loaded-into-unused-database', { subject: name, database, loadedInto: twin });
      return { ...created, thing: `${name}/${database}`, is: 'doubt', number: 1 };
    });
