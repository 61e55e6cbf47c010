---
# release: supply the images and deploy. lint: only plan. adopt: record a stack that another tool deployed.
release_do: release
# Run the availability probe. -e probe=true and -e probe=false override this.
release_probe: false
# Evaluate the running stack first, and lock it only if a release is needed.
release_judges_first: false
# Deploy a recorded release again, by digest, instead of the stack's files.
release_recorded: false
# Resolve every tag to its current digest. -e pull=false overrides this.
release_pull: false
# Reject a release that changes the image of a running service.
release_keeps_images: false
# Take replica counts from extra variables that are named after services: -e frontend=6.
release_scaled: false
# Open a private site, and reject a release that changes more than that.
release_opens: false
# Make an open site private again.
release_closes: false
# Whether the volumes are backed up first. If it is empty, the definition's backup_before_jobs decides.
release_backup: ""
