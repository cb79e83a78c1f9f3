// Finds the projects that a repeated command leaves alone.
import type { ReadDrill } from '../../../pipeline/plan/read-drill.ts';
import { listOwn } from '../../../pipeline/deploy/containers.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { serviceOf } from '../../../lab/swarm/service/containers.ts';
import type { Machine } from '../../../restorer/machine/machine.ts';
import { readRecords } from '../../../restorer/machine/read-records.ts';
import { hasService } from '../../../restorer/plan/request.ts';

/** False if the owner has rolled the project back, has begun another restore of it, or has removed it. */
export async function isStillRestored(machine: Machine, read: ReadDrill): Promise<boolean> {
  const { engine, info } = machine;
  if (!(await readRecords(machine)).isDone) return false;
  const deployed = orchestratorOf(read).hasNodes
    ? (info.Swarm.ControlAvailable ? await engine.services.list() : []).map(({ Spec }) => Spec.Name)
    : (await listOwn(engine)).map(serviceOf);
  return deployed.some((name) => hasService(read, name));
}
