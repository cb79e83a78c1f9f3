// A service may have a volume for each node or task, while the drill restores one. The others may have other data.
import { isKnownSidecar } from '../../../project/compose/roles.ts';
import { parseNodeConstraint } from '../../../lab/swarm/service/service-spec.ts';
import type { Check } from '../../../model/check.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { isPerTask } from '../../../project/mounts/data.ts';
import { findUnrecordedNodes } from '../../locate/manifests/judge.ts';
import { readPast } from '../application/findings.ts';
import { isAsInProduction } from './matches-production.ts';
import { type CheckContext, remembering, type RestoredStacks } from './restored.ts';
import { ALL_COPIES_MATCH, found, nameReplicasCheck } from './wording/lacks-nothing.ts';

export const replicasHaveData = (restored: RestoredStacks, context: CheckContext): Check[] =>
  findReplicated(restored).map(({ subject, source, service }) => ({
    kind: 'replicas-have-data',
    subject,
    name: nameReplicasCheck(subject),
    // A real restore can't do better with one copy in the backup.
    required: !context.isRealRestore,
    doesNotProve: '',
    covers: [],
    async observe() {
      const past = await readPast(`/replicas/${subject}`, remembering(restored, context));
      if (hasAllNodes(restored) && (await isAsInProduction(restored, source)))
        return past.conclude({ findings: [], usual: {}, compared: 1, detail: ALL_COPIES_MATCH });
      const tasks = service.mode === 'global' ? undefined : service.replicas;
      const doubt = found('replica-volumes-not-restored', { subject: service.name, volume: subject, tasks });
      const finding = past.settle({ ...doubt, thing: `${subject}@replicas`, is: 'doubt', number: 1 });
      return past.conclude({
        findings: [finding],
        usual: {},
        compared: 0,
        detail: finding.text,
        whyNotChecked: [finding],
      });
    },
  }));

function hasAllNodes({ found: { manifests } }: RestoredStacks): boolean {
  const all = manifests?.usable.map(({ manifest }) => manifest) ?? [];
  return all.some(({ swarmNodes }) => swarmNodes) && findUnrecordedNodes(all).length === 0;
}

const findReplicated = ({ session, targets }: RestoredStacks) =>
  session.stacks.flatMap((stack) =>
    stack.volumes.flatMap((volume) => {
      const isRestored = targets.some((one) => one.kind === 'files' && one.source === volume.fullName);
      const isLocal = (volume.driver ?? 'local') === 'local' && volume.driverOptions['type'] === undefined;
      const service = stack.services.find(
        (one) =>
          !session.leftOut.has(one.fullName) &&
          !isKnownSidecar(one) &&
          one.mounts.some(({ source, readOnly }) => source === volume.name && !readOnly) &&
          ((one.replicas > 1 && isPerTask(String(volume.fields['name']))) ||
            (!stack.project && isSpread(one))),
      );
      return isRestored && isLocal && service
        ? { subject: nameOf(volume, session.stacks), source: volume.fullName, service }
        : [];
    }),
  );

/** Whether its definition puts tasks on several nodes. */
const isSpread = ({ mode, replicas, maxPerNode, constraints }: ServiceFacts): boolean =>
  (mode === 'global' || (maxPerNode > 0 && replicas > maxPerNode)) &&
  !constraints.some((one) => parseNodeConstraint(one)?.operator === '==');
