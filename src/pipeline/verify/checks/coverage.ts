// Lists each volume, database, secret and config of the stacks with the checks that looked at it: anything else may be missing.
import type { CoverageRow } from '../../../drill/coverage.ts';
import type { CheckResult } from '../../../model/check.ts';
import { nameOf } from '../../../project/compose/names.ts';
import type { Session } from '../../deploy/session.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import type { RestoredStacks } from './restored.ts';

interface Thing {
  readonly object: string;
  /** Its own name in the swarm, and those of the services that use it. */
  readonly names: readonly string[];
  readonly reason?: string | undefined;
}

export function coverageOfStack(
  { session, targets, questions }: RestoredStacks,
  results: readonly CheckResult[],
): CoverageRow[] {
  const all = session.stacks.flatMap(({ services, volumes }) => [...services, ...volumes]);
  const checks = results
    .filter(({ result }) => result !== 'unproven')
    .map(({ name, kind, subject = '' }) => {
      const question = kind === 'expectation' ? questions.find((one) => one.name === subject) : undefined;
      // `db/wiki` is a database of the service `db`, and `uploads on worker-1` is one copy of a volume.
      const about = question?.about ?? subject.split(/(?<=^[\w.-]+)(?:\/| on )/, 1);
      return { name, about: all.filter((one) => about.includes(one.name) || about.includes(one.fullName)) };
    });
  // What several stacks share is one thing.
  return [...Map.groupBy(thingsOf(session, targets), ({ object }) => object)].map(([object, same]) => {
    const names = new Set(same.flatMap((one) => one.names));
    const checkedBy = checks
      .filter(({ about }) => about.some(({ fullName }) => names.has(fullName)))
      .map(({ name }) => name);
    const reason = checkedBy.length > 0 ? '' : (same[0]?.reason ?? 'no expectation looks at it');
    return { object, count: null, checkedBy, reason, excluded: [] };
  });
}

const thingsOf = ({ stacks, leftOut }: Session, targets: readonly Target[]): Thing[] =>
  stacks.flatMap((stack) => {
    const services = stack.services.filter(({ fullName }) => !leftOut.has(fullName));
    const databases = services.filter(({ database }) => database !== undefined);
    const whyEmpty = (...names: string[]): string | undefined => {
      const target = targets.find((one) => names.includes(one.name));
      return target?.kind === 'empty' ? `is restored empty: ${target.reason}` : undefined;
    };
    return [
      ...databases.map((one) => ({
        object: `database ${nameOf(one, stacks)}`,
        names: [one.fullName],
        reason: whyEmpty(one.name, one.fullName),
      })),
      ...stack.volumes.map((one) => ({
        object: `volume ${nameOf(one, stacks)}`,
        // The dump of a database covers its volume.
        names: [
          one.fullName,
          ...databases
            .filter(({ mounts }) =>
              mounts.some(({ kind, source }) => kind === 'volume' && source === one.name),
            )
            .map(({ fullName }) => fullName),
        ],
        reason: whyEmpty(one.name, one.fullName),
      })),
      ...(['secrets', 'configs'] as const).flatMap((kind) =>
        stack[kind].map((one) => ({
          object: `${kind.slice(0, -1)} ${nameOf(one, stacks)}`,
          names: services
            .filter((service) => service[kind].includes(one.name))
            .map(({ fullName }) => fullName),
        })),
      ),
    ];
  });
