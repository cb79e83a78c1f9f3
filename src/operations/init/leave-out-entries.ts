// Proposes the entries of `leave-out` for backup sidecars and schedulers. A drill tests neither such a service nor its volumes.
import type { StackFacts } from '../../project/compose/facts.ts';
import { isKnownSidecar } from '../../project/compose/roles.ts';
import type { Choices } from './choices.ts';
import type { Entry } from './drill-text.ts';

const RUN = { value: 'run', note: 'it is part of the application' };

export const proposeLeftOut = ({ services }: StackFacts, choices: Choices): Entry[] =>
  services.flatMap((service): Entry[] => {
    const { name, backsUp, schedules } = service;
    if (backsUp === undefined)
      return schedules === undefined ? [] : [{ name, value: `starts other services, ${schedules}` }];
    if (isKnownSidecar(service)) return [{ name, value: `makes backups, ${backsUp}` }];
    const { value, todo } = choices.choose(
      {
        about: `leave-out.${name}`,
        what: 'why the drill should not run it; remove this line if it is part of the application',
        placeholder: 'TODO-why',
        otherwise: [RUN],
      },
      { fitting: [], others: [{ value: 'makes backups', note: `a guess: ${backsUp}` }] },
    );
    return value === RUN.value ? [] : [{ name, value, todo }];
  });
