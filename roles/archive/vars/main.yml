---
# Where the contents of an archive lie open on the controller, while it is made and while it is restored.
__archive_collected: "{{ archive_folder }}/.collected"
__archive_restored: "{{ archive_folder }}/.restored"
