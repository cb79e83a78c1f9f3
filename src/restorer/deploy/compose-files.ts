// The compose files as a restore deploys them. On a real machine they are as the user wrote them; a lab has to change them.
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import type { Machine } from '../machine/machine.ts';

export interface Deployed {
  readonly request: Pick<ReadDrill, 'env' | 'file'>;
  /** The manager, or the only one. */
  readonly machine: Machine;
  readonly stack: StackFacts;
}

export interface ComposeFiles {
  /** Whether each volume is a plain local one, whatever its definition says. A share is still treated as one. */
  readonly hasLocalVolumes: boolean;
  /** Whether the machines are known to have all that the files need: images, devices, plugins and the like. */
  readonly areProvidedFor: boolean;
  /** Full names of the services that the files of a project lack. */
  readonly removed?: ReadonlySet<string>;
  constraintsOf(service: ServiceFacts): readonly string[];
  /** Returns the node that has to get the data of the service, if its constraints allow several. */
  homeOf?(service: ServiceFacts): string | undefined;
  /** Runs `docker stack deploy`. @param overlay one more compose file, as data */
  deployStack(deployed: Deployed, overlay: object): Promise<void>;
  /** Runs `docker compose`. @throws DrillError `command-failed` */
  compose(deployed: Deployed, words: readonly string[], overlay?: object): Promise<void>;
}
