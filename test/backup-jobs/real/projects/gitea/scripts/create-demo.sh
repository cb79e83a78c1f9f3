#!/bin/bash
# Creates a demo user with one repository. Run it in the Gitea container.
set -euo pipefail

su git -c 'gitea admin user create --admin --username demo --password demo-password --email demo@example.org'

cd "$(mktemp -d)"
git init --quiet --initial-branch=main
echo 'Welcome to the handbook.' >README.md
git add README.md
git -c user.name=Demo -c user.email=demo@example.org commit --quiet --message 'Add a README'
git push --quiet http://demo:demo-password@127.0.0.1:3000/demo/handbook.git main
