// What is asked of a service: everything, or in a backup job drill only what worked before the failure.
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { portsOf } from '../../expect/proposal.ts';

export interface Probes {
  /** The ports that have to be open. */
  readonly ports: readonly number[];
  /** Whether its health check, if it has one, has to pass. */
  readonly needsHealth: boolean;
  /** Returns the lowest status with which the front page fails; undefined if that port gets no request. */
  readonly failsFrom: (port: number) => number | undefined;
}

export interface Probing {
  /** By the full name of a service. Default: its published ports, its health check, and every front page. */
  readonly probes?: ReadonlyMap<string, Probes>;
}

export const CLIENT_ERROR = 400;
export const SERVER_ERROR = 500;

export const probesOf = (service: ServiceFacts, { probes }: Probing): Probes =>
  probes?.get(service.fullName) ?? {
    ports: portsOf(service),
    needsHealth: true,
    failsFrom: () => SERVER_ERROR,
  };
