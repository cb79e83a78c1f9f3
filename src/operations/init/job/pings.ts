// Finds the hosts to which a job reports.
import type { StackFacts } from '../../../project/compose/facts.ts';
import { Pings } from '../../../project/drill-file/job-fields.ts';
import type { Call } from '../../../support/shell/call.ts';
import { optionOf } from '../../../support/shell/calls.ts';

/** A name without a dot is one of a container. */
const ADDRESS = /^(?:--url=)?https?:\/\/(?:[^@/]*@)?([\w-]+(?:\.[\w-]+)+(?::\d+)?)(?:[/?]|$)/;

/** An upload is no ping: an answer of the lab would hide that it is not tested. */
export function findPings(calls: readonly Call[], { services }: StackFacts): string[] {
  const hosts = calls
    .filter(
      (call) => /^(?:curl|wget)$/.test(call.program) && optionOf(call, '-T', '--upload-file').length === 0,
    )
    .flatMap(({ words }) => words.flatMap((word) => ADDRESS.exec(word)?.[1] ?? []))
    .filter(
      (host) => Pings.safeParse([host]).success && !services.some(({ name }) => host.split(':')[0] === name),
    );
  return [...new Set(hosts)];
}
