// How services come to run on real machines. Nothing in the user's files is adapted to the machine.
import type { Start } from '../../databases/archiving.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { ComposeUp, Deployment } from '../../pipeline/deploy/session.ts';
import { earlyServices } from '../../project/drill-file/early-services.ts';
import { allServices, type RestoreRequest } from '../plan/request.ts';
import type { Survey } from '../plan/survey.ts';

/** As the compose files have it. What is undefined comes from the image. */
export interface OwnStart {
  readonly entrypoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
}

export interface RealDeployment extends Deployment {
  /** For a service that is deployed, and has not started. @param change returns undefined to leave it as it is */
  changeStart(service: ServiceFacts, change: (own: OwnStart) => Promise<Start | undefined>): Promise<void>;
  readonly composeUp?: ComposeUp;
  /** Ends the tasks of a stack, and returns when they are gone. */
  discard(): Promise<void>;
  /** Shuts the server down in order, and lets it run without this volume from its next start on. */
  unmount(server: ServiceFacts, volume: string): Promise<void>;
  /** Removes what has held the services back, once they run. */
  settle(): Promise<void>;
}

/** Returns the services that `hold` has to spare. It may remove only the servers that this run has created to load a backup. */
export const notLoading = (request: RestoreRequest, { scope }: Survey): Set<string> =>
  new Set(
    allServices(request)
      .map(({ fullName }) => fullName)
      .filter((name) => !earlyServices(request).has(name) || !scope.replaced.has(name)),
  );
