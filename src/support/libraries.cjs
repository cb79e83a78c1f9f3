// Loads large libraries at their first use: most commands need none of them, and each takes 0.1 to 0.5 s.
// This file is CommonJS because `require` is synchronous.

exports.loadAge = () => require('age-encryption');
exports.loadDockerode = () => require('dockerode');
exports.loadExeca = () => require('execa');
exports.loadTestcontainers = () => require('testcontainers');
