// Hands the restore's planner to drills, which are in a lower layer. It is loaded on demand: only drills of stored backups need it.
import type { ForecastRestore } from '../drill/runtime.ts';
import type { FoundBackup } from '../pipeline/restore/restorer/restorer.ts';

export const forecastRestore: ForecastRestore = async (drill, found) =>
  (await import('../operations/restore/plan/forecast.ts')).forecastRestore(drill, found as FoundBackup);
