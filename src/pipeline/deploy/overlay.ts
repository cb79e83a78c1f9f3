// One more compose file, which is merged over the user's own.

/** JSON is YAML. Docker would fill in variables here, too. */
export const asComposeFile = (overlay: object): string => JSON.stringify(overlay).replaceAll('$', '$$$$');
