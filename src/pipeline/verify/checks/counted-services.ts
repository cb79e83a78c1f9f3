// Servers whose data a runbook has brought back, in whatever way: what they have is counted, and compared with the drills before.
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { dataStoreOf, runsSql } from '../../../databases/recognise.ts';
import { servicesOf } from '../../deploy/session.ts';
import type { RestoredStacks } from './restored.ts';

export interface CountedService {
  readonly name: string;
  readonly service: ServiceFacts;
}

/** None without a runbook: the entries of `restore` say then what came back. */
export const countedServices = ({
  session,
  runbook,
}: Pick<RestoredStacks, 'session' | 'runbook'>): CountedService[] =>
  runbook === undefined
    ? []
    : servicesOf(session)
        .filter((one) => runsSql(one) || (one.backsUp === undefined && dataStoreOf(one)?.count !== undefined))
        .map((service) => ({ name: nameOf(service, session.stacks), service }));
