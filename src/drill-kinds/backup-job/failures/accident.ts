// The team's own accident: a command damages data.
import type { Accident } from '../../../project/drill-file/failure-fields.ts';
import type { Failure } from './failure.ts';

export const accident = ({ in: service, command, restore }: Accident): Failure => ({
  async disaster(app) {
    await app.run(service, command);
    await app.checkStorage();
  },
  recover: (app) => app.restore(restore),
});
