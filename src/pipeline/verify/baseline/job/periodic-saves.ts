// Servers that keep their data in memory and save it from time to time. What a crash loses of it is judged by the RPO.
import { databaseOf } from '../../../../databases/recognise.ts';
import type { Check } from '../../../../model/check.ts';
import { observed } from '../../../../model/observation.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { describePosition } from '../../../../project/compose/names.ts';
import type { Seconds } from '../../../../support/clock.ts';
import { askOwn } from '../../../../support/own-question.ts';
import type { Session } from '../../../deploy/session.ts';
import { readLogin } from '../../../restore/load/server-state.ts';
import type { DataSet } from './data-set.ts';
import { found } from './wording.ts';

export interface SavingServer {
  readonly service: ServiceFacts;
  /** The seconds after which it saves a single change: 0 if it logs each write, Infinity if it never saves. */
  readonly interval: number;
}

/** Has each such server save now, as its timer would in production. The fixtures must then survive a crash. */
export async function saveServers(session: Session, { servers }: DataSet): Promise<SavingServer[]> {
  const saving: SavingServer[] = [];
  for (const { service } of servers) {
    const save = databaseOf(service)?.save;
    if (!save) continue;
    const server = { swarm: session.swarm, service: service.fullName };
    const interval = await askOwn('let it save', async () => save(server, await readLogin(session, service)));
    if (interval !== undefined) saving.push({ service, interval });
  }
  return saving;
}

export const savesInTime = ({ service, interval }: SavingServer, rpo: Seconds | undefined): Check => ({
  name: `${service.name}: saves within the RPO`,
  ruleFiles: ['pipeline/verify/baseline/job/periodic-saves.ts', 'databases/valkey/save.ts'],
  required: true,
  covers: [],
  doesNotProve: 'that it saves in time under load: the interval is read from its settings',
  async observe() {
    const about = { service: service.name, at: describePosition(service.position) };
    if (interval === Infinity) return observed({ compared: 1, differences: [found('never-saves', about)] });
    if (rpo !== undefined && interval > rpo)
      return observed({ compared: 1, differences: [found('saves-too-rarely', { ...about, interval, rpo })] });
    const isOpen = rpo === undefined && interval > 0;
    const findings = isOpen
      ? [{ ...found('saves-periodically', { service: service.name, interval }), is: 'remark' as const }]
      : [];
    return observed({ compared: 1, differences: [], findings });
  },
});
