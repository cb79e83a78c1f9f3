// Collects the last log lines of each service for `--in-full`. Reports omit them, because they may contain
// production data.
import { IN_FULL, noteInFull } from '../support/redaction/in-full.ts';
import type { Node } from '../lab/swarm/node/node.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import { seconds } from '../support/clock.ts';

const LABEL = 'com.docker.swarm.service.name';
const LINES = 50;
const ANSWER_LIMIT = seconds(5);

/** Never fails: a node that does not answer has no lines. */
export async function noteServiceLogs({ nodes }: Pick<Swarm, 'nodes'>): Promise<void> {
  if (process.env[IN_FULL]) await Promise.allSettled(nodes.map(noteNode));
}

async function noteNode({ engine }: Node): Promise<void> {
  const { containers } = engine.withLimit(ANSWER_LIMIT);
  for (const { Id, Labels, Status } of await containers.list({ all: true, filters: { label: [LABEL] } })) {
    const log = await containers.logs(Id, { tail: LINES });
    noteInFull(`last lines of ${Labels[LABEL]} (${Status}):\n${log.trimEnd().replaceAll(/^/gm, '  ')}`);
  }
}
