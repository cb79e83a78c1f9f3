// A web server whose start depends on its data, so that only the restored one is slow, hangs or crashes.

/** Longer than the 45 s that a service gets whatever the RTO is. */
export const SLOW_START = 55;

/** Shell commands, for the file `start` among the service's data. */
export const STARTS = {
  slow: `sleep ${SLOW_START}`,
  hangs: 'sleep infinity',
  crashes: 'echo the database is of a newer version; exit 1',
};

/** Runs `/media/start` if it exists, and then serves `/media`. */
export const slowService = {
  image: 'python:3.13-slim',
  init: true,
  command: [
    'sh',
    '-c',
    'test ! -e /media/start || . /media/start; exec python3 -B -m http.server 8080 --directory /media',
  ],
  ports: ['8080:8080'],
  volumes: ['media:/media'],
};
