---
# release: images, then the stack. lint: its plan alone. adopt: record a stack that somebody else deployed.
release_do: release
# Ask for the page meanwhile, unless -e probe=false is typed; false: only with -e probe=true.
release_probe: false
# Judge what runs without the stack's lock, and take it only where something is to be released.
release_judges_first: false
# Release again what the cluster has recorded, by digest, instead of what the inventory says.
release_recorded: false
# Ask the registries anew which image each tag means, unless -e pull=false is typed.
release_pull: false
# Refuse a release that would give a running service another image.
release_keeps_images: false
# Take the numbers of replicas that are typed by the names of services: -e frontend=6.
release_scaled: false
