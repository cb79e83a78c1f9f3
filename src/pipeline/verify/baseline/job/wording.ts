// The words for the mistakes of a stack, a job or a recovery that a failure reveals.
import { defineFindings } from '../../../../model/finding.ts';
import { formatSeconds } from '../../../../support/clock.ts';
import { listNames, type Names } from '../compare/wording.ts';

/** `at` is where the service is defined: `stack.yml, line 3`. */
type OfService = { service: string; at: string };

export const found = defineFindings({
  'not-restarted': ({ service, at, isProject }: OfService & { isProject: boolean }) => ({
    text: `${service} did not start again, because it has no restart policy that starts it (${at})`,
    advice: isProject
      ? `Add \`restart: unless-stopped\` to the service ${service}, and to the other services that must run`
      : `In the service ${service}, set \`deploy.restart_policy.condition\` to \`any\`, or remove it`,
  }),
  'job-on-other-node': ({
    mount,
    node,
    jobNode,
    service,
    at,
  }: {
    mount: string;
    node: string;
    jobNode: string;
    service?: string;
    at?: string;
  }) => ({
    text: `${mount} on ${node} was not restored: the backup job runs on ${jobNode}, and sees only the data of that node${at === undefined ? '' : ` (${at})`}`,
    advice:
      service === undefined
        ? `Run the job on every node that has data, for example in a service with the placement constraint of the one that uses ${mount}`
        : `Give the service ${service} the placement constraint of the one that uses ${mount}, or run a job on each node that has data`,
  }),
  'nodes-not-recovered': ({ nodes }: { nodes: readonly string[] }) => ({
    text: `the recovery neither started nor replaced ${nodes.join(', ')}`,
    advice:
      'In `recover`, call `app.replaceNodes()` for destroyed nodes, and `undo()` of the disaster for stopped ones',
  }),

  'quorum-not-restored': ({ running, managers }: { running: number; managers: number }) => ({
    text: `the recovery did not restore the quorum: only ${running} of ${managers} managers ${running === 1 ? 'runs' : 'run'}, so the swarm has no leader`,
    advice: 'In `recover`, call `recoveries.forceNewCluster()` before you replace the lost managers',
  }),

  'data-not-survived': ({ subject, ...damaged }: { subject: string } & Names) => ({
    text: `${subject} was damaged, and the recovery did not restore it${damaged.total > 0 ? ` (lost or changed: ${listNames(damaged)})` : ''}`,
    advice:
      'If the failure damages this data, add its restore target to those that the recovery restores. Otherwise, check that its service uses the same volume as before',
  }),
  'data-rolled-back': ({ subject }: { subject: string }) => ({
    text: `${subject} has lost the writes from after the backup, although the recovery did not restore it`,
    advice:
      'Check that nothing overwrites it with an older copy, such as an entrypoint that restores at each start',
  }),

  'saves-too-rarely': ({ service, at, interval, rpo }: OfService & { interval: number; rpo: number }) => ({
    text: `${service} saves a single change only after ${formatSeconds(interval)}, so a crash loses more than the RPO of ${formatSeconds(rpo)} (${at})`,
    advice: 'Start the server with `--appendonly yes`, or shorten its `save` intervals',
  }),
  'saves-periodically': ({ service, interval }: { service: string; interval: number }) => ({
    text: `${service} saves a single change only after ${formatSeconds(interval)}, so a crash may lose the writes of that time`,
    advice: 'Set `rpo` to have the drill judge that',
  }),
  'never-saves': ({ service, at }: OfService) => ({
    text: `${service} has no setting that saves a single change to disk, so a crash may lose all its data (${at})`,
    advice: `Start the server with \`--appendonly yes\`. If it is a cache, add \`${service}: { empty: <reason> }\` to \`restore\``,
  }),
});

export const UNSYNCED_WRITES =
  "Unsynced writes were not tested: the drill kills processes, and the kernel's cache survives.";
