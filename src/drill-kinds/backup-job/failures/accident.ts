// The team's own accident: a command damages data.
import type { Accident } from '../../../project/drill-file/failure-fields.ts';
import type { Failure } from './failure.ts';

export const accident = ({ in: service, command, restore }: Accident): Failure => ({
  disaster: (app) => app.run(service, command),
  recover: (app) => app.restore(restore),
});
