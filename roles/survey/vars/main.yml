---
# The unlock key is needed before the survey has moved an earlier version's credentials.
__survey_unlock_folder: "{{ __run.folders.earlier_credentials
  if __run.folders.own_credentials is not directory and __run.folders.earlier_credentials is directory else credentials_folder }}"
