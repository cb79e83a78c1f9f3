// The words for the mistakes of a stack, a job or a recovery that a failure reveals.
import { defineFindings } from '../../../../model/finding.ts';
import { formatSeconds } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';
import { listNames, type Names } from '../compare/wording.ts';

/** `at` is where the service is defined: `stack.yml, line 3`. */
type OfService = { service: string; at: string };

/** A setting with which a server acknowledges a commit before it is on disk. */
export type UnsafeSetting = { name: string; value: string; safe: string };
type OfSettings = OfService & { settings: readonly UnsafeSetting[] };
/** `seconds` is how long before the cut the loss began. */
type LostCommits = OfSettings & { lost: number; seconds: number };

const listSettings = ({ settings }: OfSettings, which: 'value' | 'safe'): string =>
  settings.map((one) => `\`${one.name}=${one[which]}\``).join(' and ');

const describeLoss = (loss: LostCommits): string =>
  `${loss.service} lost ${count(loss.lost, 'acknowledged commit')} in the power cut${loss.settings.length > 0 ? `, because it runs with ${listSettings(loss, 'value')}` : ''}`;

const makeDurable = (server: OfSettings): string =>
  server.settings.length > 0
    ? `Run ${server.service} with ${listSettings(server, 'safe')}`
    : `Remove whatever keeps ${server.service} from syncing its log to disk, such as a setting or eatmydata`;

const OR_ACCEPT = 'To accept the loss of the last commits, set `rpo` on the entry `power-cut` in `disaster`';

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

  'commits-lost': (loss: LostCommits) => ({
    text: `${describeLoss(loss)} (${loss.at})`,
    advice: `${makeDurable(loss)}. ${OR_ACCEPT}`,
  }),
  'commits-lost-beyond-rpo': (loss: LostCommits & { rpo: number }) => ({
    text: `${describeLoss(loss)}: those of the last ${formatSeconds(loss.seconds)}, which is more than the RPO of ${formatSeconds(loss.rpo)} (${loss.at})`,
    advice: makeDurable(loss),
  }),
  'commits-lost-within-rpo': (loss: LostCommits) => ({
    text: `${describeLoss(loss)}, which the RPO of this failure allows (${loss.at})`,
    advice: makeDurable(loss),
  }),
  'commits-kept-by-chance': (server: OfSettings) => ({
    text: `${server.service} lost no commit in this power cut, but may in the next, because it runs with ${listSettings(server, 'value')} (${server.at})`,
    advice: `${makeDurable(server)}. ${OR_ACCEPT}`,
  }),
  'commits-refused': ({ service, error }: { service: string; error: string }) => ({
    text: `${service} did not accept the drill's commits before the power cut (${error})`,
  }),
  'commits-not-comparable': ({ service }: { service: string }) => ({
    text: `${service} also lacks data that was on disk before the power cut, so its last commits can't be judged`,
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
