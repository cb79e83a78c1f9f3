// Where cron looks for its jobs, and which commands a crontab has.
import { isWithin } from '../mounts/project.ts';

export const CRON_DAEMONS = /^(?:crond?|anacron|fcron|supercronic|go-crond)$/;

/** Those of Debian, Red Hat and Alpine, with the directories whose scripts their default crontabs run. */
export const CRON_PATHS = [
  ...['/etc/crontab', '/etc/crontabs', '/etc/cron.d', '/var/spool/cron', '/etc/periodic'],
  ...['hourly', 'daily', 'weekly', 'monthly'].map((period) => `/etc/cron.${period}`),
];

/** The directories among them whose files are scripts. */
export const PERIODIC = /^\/etc\/(?:periodic\/\w+|cron\.\w+ly)$/;

export const isCronPath = (path: string): boolean => CRON_PATHS.some((one) => isWithin(path, one));

/** A variable may stand for any number of fields. */
const FIELD = String.raw`(?:[\d*?][\d*/,#LW-]*|\$[?\w{}]+|(?:sun|mon|tue|wed|thu|fri|sat|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(?:[,-]\w+)*)`;
const SCHEDULE = new RegExp(String.raw`^\s*(?:@every\s+\w+\s+|@\w+\s+|(?:${FIELD}\s+){1,7})`, 'i');

export const hasSchedule = (text: string): boolean => text.split('\n').some((line) => SCHEDULE.test(line));

/**
 * Returns the commands and variables of a crontab as a shell script. A script stays as it is.
 * @param path where it is installed: in a system crontab, a user comes before each command
 */
export function toScript(crontab: string, path = ''): string {
  const user = userIn(path);
  return crontab
    .split('\n')
    .map((line) => {
      if (!SCHEDULE.test(line)) return line;
      const command = line.replace(SCHEDULE, '');
      // supercronic takes no user, whatever the path is.
      return user.test(command) ? `${command}\n${command.replace(user, '')}` : command;
    })
    .join('\n');
}

const userIn = (path: string): RegExp =>
  /^\/etc\/(?:crontab$|cron\.d\/)/.test(path) ? /^[a-z_][\w-]*\s+(?=\S)/ : /^root\s+/;

/** Returns the commands of its entries. @param path as for `toScript` */
export const listCommands = (crontab: string, path = ''): string[] =>
  crontab
    .split('\n')
    .filter((line) => SCHEDULE.test(line))
    .map((line) => line.replace(SCHEDULE, '').replace(userIn(path), '').trim());
