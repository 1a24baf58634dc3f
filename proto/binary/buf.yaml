# A module of its own, because its messages have the same full names as those of ../flowctl/control_plane.proto.
version: v2
