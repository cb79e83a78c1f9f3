// Hands the restore's planner to drills, which are in a lower layer. It is loaded on demand: only drills of stored backups need it.
import type { ForecastRestore } from '../drill/runtime.ts';
import type { FoundBackup } from '../restorer/found-backup.ts';

export const forecastRestore: ForecastRestore = async (drill, found) =>
  (await import('../operations/restore/forecast.ts')).forecastRestore(drill, found as FoundBackup);
